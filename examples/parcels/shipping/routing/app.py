import contextlib, hmac, json, os, sqlite3
from flask import Flask, abort, request

app = Flask(__name__)
TABLES = """create table if not exists answers (key text primary key, body text);
create table if not exists slots (slot integer primary key autoincrement, key text, town text);"""

def sign(content):
    return hmac.new(os.environ["TRADEWIND_SECRET"].encode(), content, "sha256").hexdigest()

def perform(db, command):
    match command["type"], command["data"]:
        case "tradewind.routing.route.v1", {"town": "Atlantis"}:
            return "unreachable", {}
        case "tradewind.routing.route.v1", {"town": town}:
            return "routed", {"slot": db.execute("insert into slots values (null, ?, ?)", [command["id"], town]).lastrowid}
        case "tradewind.routing.release.v1", _:
            db.execute("delete from slots where key = ?", [command["undoes"]])
            return "released", {}
    abort(400)

@app.post("/commands")
def commands():
    signature = request.headers.get("Tradewind-Signature", "").encode()
    if not hmac.compare_digest(signature, sign(request.get_data()).encode()):
        abort(401)
    command = request.get_json()
    with contextlib.closing(sqlite3.connect(os.environ.get("ROUTING_FILE", "routing.db"))) as db, db:
        db.executescript(TABLES + "begin immediate")  # The lock makes overlapping calls take turns.
        [body] = db.execute("select body from answers where key = ?", [command["id"]]).fetchone() or [None]
        if body is None:  # The effect and its answer commit together.
            name, fields = perform(db, command)
            data = {"parcelId": command["data"]["parcelId"], **fields}
            body = json.dumps({"events": [{"type": f"tradewind.routing.{name}.v1", "data": data}]})
            db.execute("insert or replace into answers values (?, ?)", [command["id"], body])
    print(command["id"], request.headers.get("traceparent"), flush=True)
    return body, {"Content-Type": "application/json", "Tradewind-Signature": sign(signature + body.encode())}

if __name__ == "__main__":
    app.run(os.environ.get("HOST", "0.0.0.0"), int(os.environ["PORT"]))
