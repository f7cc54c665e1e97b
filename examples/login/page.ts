/** The whole front end. The browser sends the session's cookie by itself, so the script handles no token. */
export const PAGE = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Notes</title>
<style>
  body { font: 1rem/1.5 system-ui; max-width: 36rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere }
  #problem { color: #b00020 }
</style>
<h1>Notes</h1>
<form id="login" hidden>
  <p><label>Mail <input name="email" type="email" autocomplete="username" required></label>
  <p><label>Password <input name="password" type="password" minlength="8" required></label>
  <p><button value="sign-in">Log in</button> <button value="sign-up">Sign up</button>
</form>
<main id="home" hidden>
  <p><span id="user"></span> <button id="logout">Log out</button>
  <form id="write"><label>New note <input name="text" maxlength="200" required></label> <button>Add</button></form>
  <ul id="notes"></ul>
  <h2>API keys</h2>
  <p><button id="issue">New key</button> <output id="secret"></output>
  <ul id="keys"></ul>
</main>
<p id="problem" role="alert"></p>
<script type="module">
  const $ = (id) => document.getElementById(id);
  const make = (tag, fields) => Object.assign(document.createElement(tag), fields);
  // The last write to each list, which the next read of that list waits for.
  const after = {};

  async function call(method, path, body) {
    // Browsers have crypto.randomUUID only over HTTPS and on localhost.
    const key = crypto.getRandomValues(new Uint32Array(4)).join('-');
    const headers = { 'content-type': 'application/json', 'idempotency-key': key };
    const response = await fetch(path, { method, headers, body: body && JSON.stringify(body) });
    const answer = await response.json().catch(() => undefined);
    if (!response.ok) throw new Error(answer?.detail ?? answer?.message ?? response.statusText);
    const written = response.headers.get('tradewind-after') ?? answer?.after;
    if (written) after[path.split('/')[1]] = { after: written };
    return answer;
  }

  const list = async (name) => (await call('GET', '/' + name + '?' + new URLSearchParams(after[name]))).items;

  async function show() {
    const session = await call('GET', '/auth/get-session');
    const [notes, keys] = session ? await Promise.all([list('notes'), list('api-keys')]) : [[], []];
    $('user').textContent = session?.user.email ?? '';
    $('notes').replaceChildren(...notes.map(({ text }) => make('li', { textContent: text })));
    $('keys').replaceChildren(...keys.map(({ keyId }) => {
      const item = make('li', { textContent: keyId.slice(0, 8) + ' ' });
      item.append(make('button', { textContent: 'Revoke', onclick: act(() => call('DELETE', '/api-keys/' + keyId)) }));
      return item;
    }));
    $('login').hidden = Boolean(session);
    $('home').hidden = !session;
  }

  const complain = (error) => ($('problem').textContent = error.message);
  const act = (work) => (event) => {
    event.preventDefault();
    $('problem').textContent = $('secret').textContent = '';
    work(event).then(() => event.target.reset?.()).catch(complain).then(show).catch(complain);
  };
  const fieldsOf = (form) => Object.fromEntries(new FormData(form));

  $('login').onsubmit = act(({ target, submitter }) => call('POST', '/auth/' + submitter.value + '/email', { name: '', ...fieldsOf(target) }));
  $('logout').onclick = act(() => call('POST', '/auth/sign-out', {}));
  $('write').onsubmit = act(({ target }) => call('POST', '/notes', fieldsOf(target)));
  $('issue').onclick = act(async () => ($('secret').textContent = 'Copy it now: ' + (await call('POST', '/api-keys')).apiKey));
  show().catch(complain);
</script>
`;
