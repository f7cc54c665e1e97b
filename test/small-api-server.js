import { createServer } from 'node:http';
import { once } from 'node:events';

/**
 * A fake Kubernetes API server with lists, watches, Leases and faults on demand. e2e/kind/operator.test.ts uses the
 * real one.
 */
export class SmallApiServer {
  objects = new Map();
  lease;
  /**
   * Answers in its place, if it says so.
   * @type {(request: import('node:http').IncomingMessage, response: import('node:http').ServerResponse) => boolean}
   */
  fault = () => false;
  /** @type {string[]} */
  requests = [];
  #version = 1;
  #events = [];
  /** The path of each open watch, keyed by its response. */
  #watches = new Map();
  #server = createServer((request, response) => this.#answer(request, response));

  async start() {
    this.#server.listen(0, '127.0.0.1');
    await once(this.#server, 'listening');
    return `http://127.0.0.1:${this.#server.address().port}`;
  }

  stop() {
    this.#server.closeAllConnections();
    this.#server.close();
  }

  /** Adds or changes an object. Without a `kind` in `more`, it appears in every collection. */
  put(name, more = {}) {
    const type = this.objects.has(name) ? 'MODIFIED' : 'ADDED';
    const always = { namespace: 'shop', creationTimestamp: '2026-01-01T00:00:00Z' };
    const metadata = { ...always, ...more.metadata, name, resourceVersion: String((this.#version += 1)) };
    const object = { apiVersion: 'v1', ...more, metadata };
    this.objects.set(name, object);
    this.tell({ type, object });
  }

  remove(name) {
    const object = this.objects.get(name);
    this.objects.delete(name);
    object.metadata.resourceVersion = String((this.#version += 1));
    this.tell({ type: 'DELETED', object });
  }

  tell(event) {
    this.#events.push(event);
    for (const [watch, path] of this.#watches) if (isIn(path, event.object)) watch.write(`${JSON.stringify(event)}\n`);
  }

  /** Cuts all watches off, as a network does. */
  cut() {
    for (const watch of this.#watches.keys()) watch.destroy();
  }

  async #answer(request, response) {
    const { pathname, searchParams } = new URL(request.url, 'http://any');
    this.requests.push(`${request.method} ${searchParams.get('watch') ? 'watch' : pathname.split('/').at(-1)}`);
    response.setHeader('content-type', pathname.endsWith('/log') ? 'text/plain' : 'application/json');
    if (this.fault(request, response)) return;
    if (pathname.includes('/leases')) return this.#answerLease(request, response);
    const podOfStatus = /\/pods\/([^/]+)\/status$/.exec(pathname);
    if (podOfStatus) return this.#answerPodStatus(podOfStatus[1], request, response);
    const single = /\/(?:pods|deployments|replicasets|resilientservices)\/([^/]+)$/.exec(pathname);
    if (single) return this.#answerSingle(single[1], request, response);
    if (request.method === 'POST' && pathname.endsWith('/replicasets'))
      return this.#createReplicaSet(request, response);
    this.#answerCollection(pathname, searchParams, response);
  }

  async #createReplicaSet(request, response) {
    const object = JSON.parse(Buffer.concat(await request.toArray()).toString());
    if (this.objects.has(object.metadata.name)) return reply(response, 409, {});
    this.put(object.metadata.name, { ...object, kind: 'ReplicaSet' });
    reply(response, 201, object);
  }

  #answerCollection(pathname, searchParams, response) {
    if (searchParams.get('watch')) {
      response.writeHead(200, { 'content-type': 'application/json' }).flushHeaders();
      this.#watches.set(response, pathname);
      response.on('close', () => this.#watches.delete(response));
      const since = Number(searchParams.get('resourceVersion'));
      for (const event of this.#events)
        if (isIn(pathname, event.object) && Number(event.object.metadata.resourceVersion) > since)
          response.write(`${JSON.stringify(event)}\n`);
      return;
    }
    const items = [...this.objects.values()].filter((each) => isIn(pathname, each));
    reply(response, 200, { metadata: { resourceVersion: String(this.#version) }, items });
  }

  async #answerSingle(name, request, response) {
    const parts = await request.toArray();
    const object = this.objects.get(name);
    if (!object) return reply(response, 404, {});
    const patch = request.method === 'PATCH' && JSON.parse(Buffer.concat(parts).toString());
    if (isStale(patch, object)) return reply(response, 409, { message: 'the object has been modified' });
    if (patch) this.put(name, mergePatch(object, patch));
    if (request.method === 'DELETE') this.remove(name);
    reply(response, 200, object);
  }

  /**
   * Answers a patch of a pod's status. It supports only a strategic merge patch of conditions, which merges them by
   * type.
   */
  async #answerPodStatus(name, request, response) {
    const { metadata, status } = JSON.parse(Buffer.concat(await request.toArray()).toString());
    const pod = this.objects.get(name);
    if (!pod) return reply(response, 404, {});
    if (request.headers['content-type'] !== 'application/strategic-merge-patch+json') return reply(response, 415, {});
    if (metadata.resourceVersion !== pod.metadata.resourceVersion)
      return reply(response, 409, { message: 'the object has been modified' });
    const conditions = pod.status.conditions.map((each) =>
      mergePatch(each, status.conditions.find(({ type }) => type === each.type) ?? {}),
    );
    this.put(name, { ...pod, status: { ...pod.status, conditions } });
    reply(response, 200, this.objects.get(name));
  }

  async #answerLease(request, response) {
    if (request.method === 'GET') return this.lease ? reply(response, 200, this.lease) : reply(response, 404, {});
    const parts = await request.toArray();
    const wanted = JSON.parse(Buffer.concat(parts).toString());
    if (this.lease && wanted.metadata.resourceVersion !== this.lease.metadata.resourceVersion)
      return reply(response, 409, { message: 'the object has been modified' });
    wanted.metadata.resourceVersion = String((this.#version += 1));
    this.lease = wanted;
    reply(response, 200, wanted);
  }
}

function isStale({ metadata }, object) {
  return (
    object.kind === 'Deployment' && ![undefined, object.metadata.resourceVersion].includes(metadata?.resourceVersion)
  );
}

function isIn(path, { kind }) {
  return kind === undefined || path.endsWith(`/${kind.toLowerCase().replace(/y$/, 'ie')}s`);
}

/** Applies a JSON merge patch (RFC 7396). */
function mergePatch(target, patch) {
  if (typeof patch !== 'object' || patch === null || Array.isArray(patch)) return patch;
  const changed = Object.entries(patch).map(([name, value]) => [name, value && mergePatch(target?.[name], value)]);
  return Object.fromEntries(
    Object.entries({ ...target, ...Object.fromEntries(changed) }).filter(([, value]) => value !== null),
  );
}

function reply(response, status, body) {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}
