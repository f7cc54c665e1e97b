import { ApiServerError } from '@tradewind/operator/kubernetes/api-server-error.ts';
import type { Lease, ObjectMeta, Pod } from '@tradewind/operator/kubernetes/objects.ts';

interface Request {
  /** Lets the server carry the request out, and answer it. */
  arrive(): void;
  /** Makes the client stop waiting. The request may still arrive. */
  giveUp(): void;
}

interface Write {
  body: unknown;
}

/** A fake Kubernetes API server with one Lease and some pods. Requests and responses take as long as a test wants. */
export class SlowApiServer {
  readonly pods = new Map<string, Pod>();
  lease: Lease | undefined;
  /** The requests in flight, in no order. */
  readonly requests: Request[] = [];
  readonly answers: (() => void)[] = [];
  #version = 0;

  /** Makes a pod, or changes it, as the kubelet does. */
  touch(name: string): void {
    this.pods.set(name, { metadata: { name, ...this.pods.get(name)?.metadata, ...this.#newVersion() } } as Pod);
  }

  readonly coordination = {
    readNamespacedLease: () => this.#send(() => this.#answerLease('GET', {} as Lease), undefined),
    createNamespacedLease: ({ body }: Write) => this.#send((sent) => this.#answerLease('POST', sent as Lease), body),
    replaceNamespacedLease: ({ body }: Write) => this.#send((sent) => this.#answerLease('PUT', sent as Lease), body),
  };

  readonly core = {
    listNamespacedPod: () => this.#send(() => ({ items: [...this.pods.values()] }), undefined),
    patchNamespacedPod: ({ name, body }: Write & { name: string }) =>
      this.#send((sent) => this.#patchPod(name, sent as Pod), body),
  };

  #send<Answer>(carryOut: (body: unknown) => Answer, body: unknown): Promise<Answer> {
    const { promise, resolve, reject } = Promise.withResolvers<Answer>();
    const sent = structuredClone(body);
    const arrive = () => {
      try {
        const answer = structuredClone(carryOut(sent));
        this.answers.push(() => resolve(answer));
      } catch (error) {
        this.answers.push(() => reject(error));
      }
    };
    this.requests.push({ arrive, giveUp: () => reject(new Error('no answer')) });
    return promise;
  }

  #patchPod(name: string, body: Pod): Pod {
    const { metadata } = current(this.pods.get(name), body);
    const { labels, annotations } = body.metadata;
    const changed = { ...metadata, labels: { ...labels }, annotations: { ...annotations }, ...this.#newVersion() };
    const pod = { metadata: changed } as Pod;
    this.pods.set(name, pod);
    return pod;
  }

  #answerLease(method: string, body: Lease): Lease {
    if (method === 'POST' && this.lease) throw new ApiServerError(409, 'it exists');
    if (method === 'PUT') current(this.lease, body);
    if (method !== 'GET') this.lease = { ...body, metadata: { ...body.metadata, ...this.#newVersion() } };
    if (!this.lease) throw new ApiServerError(404, 'there is none');
    return this.lease;
  }

  #newVersion(): { resourceVersion: string } {
    return { resourceVersion: String((this.#version += 1)) };
  }
}

/**
 * Returns the stored object.
 * @throws if its version is not the one that the change was made for
 */
function current<Kept extends { metadata: ObjectMeta }>(
  kept: Kept | undefined,
  { metadata }: { metadata: ObjectMeta },
): Kept {
  if (!kept) throw new ApiServerError(404, 'there is none');
  if (kept.metadata.resourceVersion !== metadata.resourceVersion) throw new ApiServerError(409, 'it was changed');
  return kept;
}
