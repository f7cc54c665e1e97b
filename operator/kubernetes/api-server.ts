import {
  AppsV1Api,
  AuthorizationV1Api,
  AutoscalingV2Api,
  CoordinationV1Api,
  CoreV1Api,
  createConfiguration,
  CustomObjectsApi,
  HttpMethod,
  IsomorphicFetchHttpLibrary,
  NetworkingV1Api,
  PatchStrategy,
  RequestContext,
  ResponseContext,
  SelfDecodingBody,
  ServerConfiguration,
  Watch,
  wrapHttpLibrary,
  type Configuration,
  type KubeConfig,
} from '@kubernetes/client-node';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { configErrors } from '@tradewind/chassis/config.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { Bulkhead } from '@tradewind/resilience/bulkhead.ts';
import { compose, type Policy } from '@tradewind/resilience/policy.ts';
import { Timeout } from '@tradewind/resilience/timeout.ts';
import { Counter, type Registry } from 'prom-client';
import { ApiServerError, unwrapFetchError } from './api-server-error.ts';
import { kubeConfigAt, type Address } from './kube-config.ts';
import { ANSWER_WITHIN_MS, PooledKubeConfig } from './pooled-kube-config.ts';

const REQUESTS_AT_A_TIME = 16;
/** A status write that has been queued for this long is dropped, since it may be out of date. */
const QUEUED_AT_MOST_MS = 30_000;
const UNAUTHORIZED = 401;

type ApiServerOptions = ({ kubeConfig: KubeConfig } | Address) & { clock: Clock; metrics: Registry };

/**
 * The clients of `@kubernetes/client-node` for one API server. Each request has a deadline and is counted. A patch is a
 * JSON merge patch unless the call names another type. A refusal is thrown as an `ApiServerError`.
 */
export class ApiServer {
  readonly url: string;
  readonly apps: AppsV1Api;
  readonly authorization: AuthorizationV1Api;
  readonly autoscaling: AutoscalingV2Api;
  readonly coordination: CoordinationV1Api;
  readonly core: CoreV1Api;
  readonly custom: CustomObjectsApi;
  readonly networking: NetworkingV1Api;
  /** The client for leader election. Its requests never queue behind others. */
  readonly election: CoordinationV1Api;
  readonly #kubeConfig: PooledKubeConfig;
  readonly #http = new IsomorphicFetchHttpLibrary();
  readonly #requests: Counter<'method' | 'status'>;

  constructor(options: ApiServerOptions) {
    const { clock, metrics } = options;
    this.#kubeConfig = new PooledKubeConfig(
      'kubeConfig' in options ? options.kubeConfig : kubeConfigAt(options),
      clock,
    );
    this.url = this.#kubeConfig.getCurrentCluster()?.server ?? '';
    this.#requests = new Counter({
      name: 'kubernetes_requests_total',
      help: 'Requests to the API server. The status `none` means that no answer came.',
      labelNames: ['method', 'status'],
      registers: [metrics],
    });
    const deadline = new Timeout({ clock, ms: ANSWER_WITHIN_MS });
    const queue = () => new Bulkhead({ clock, limit: REQUESTS_AT_A_TIME, queue: Infinity });
    // The deadline includes the time in the queue, so that a change is not sent long after this process has lost the
    // leader's Lease.
    const queued = this.#configure(compose(deadline, queue()), clock);
    this.apps = new AppsV1Api(queued);
    this.authorization = new AuthorizationV1Api(queued);
    this.autoscaling = new AutoscalingV2Api(queued);
    this.coordination = new CoordinationV1Api(queued);
    this.core = new CoreV1Api(queued);
    this.networking = new NetworkingV1Api(queued);
    // A new leader may write hundreds of statuses at once. They can wait, and must not hold up scaling or a failover.
    this.custom = new CustomObjectsApi(this.#configure(compose(queue(), deadline), clock));
    this.election = new CoordinationV1Api(this.#configure(deadline, clock));
  }

  /**
   * Reads the credentials before any request. It has no deadline, since a plugin may wait for a login in a browser.
   * @throws CodedError `config-invalid`
   */
  async logIn(): Promise<void> {
    try {
      await this.#kubeConfig.applySecurityAuthentication(new RequestContext(this.url, HttpMethod.GET));
    } catch (error) {
      const reason = errorMessage(error).trim() || 'the credential plugin failed';
      throw configErrors.error('config-invalid', `there are no credentials for ${this.url}: ${reason}`);
    }
  }

  /**
   * Opens a watch with the client's `Watch`, which cuts it off after 30 s of silence. Never rejects: `done` is called
   * with every failure, and without an error when the server ends the watch.
   */
  async watch(...[path, query, onEvent, done]: Parameters<Watch['watch']>): Promise<AbortController> {
    let status = '200';
    const end = (error: unknown) => {
      const { statusCode } = (error ?? {}) as { statusCode?: number };
      status = String(statusCode ?? 'none');
      if (statusCode === UNAUTHORIZED) this.#kubeConfig.forgetCredentials();
      done(statusCode ? ApiServerError.fromAnswer(statusCode, '') : unwrapFetchError(error));
    };
    const watching = await new Watch(this.#kubeConfig).watch(path, query, onEvent, end).catch((error: unknown) => {
      end(error);
      return new AbortController();
    });
    this.#requests.inc({ method: 'GET', status });
    return watching;
  }

  close(): Promise<void> {
    return this.#kubeConfig.close();
  }

  #configure(policy: Policy, clock: Clock): Configuration {
    const send = async (request: RequestContext) => {
      let status = 'none';
      try {
        const answer = await policy.run(({ signal }) => this.#send(request, signal), {
          deadline: clock.now() + QUEUED_AT_MOST_MS,
        });
        status = String(answer.httpStatusCode);
        if (answer.httpStatusCode === UNAUTHORIZED) this.#kubeConfig.forgetCredentials();
        if (answer.httpStatusCode < 300) return answer;
        throw ApiServerError.fromAnswer(answer.httpStatusCode, await answer.body.text());
      } catch (error) {
        throw explain(error);
      } finally {
        this.#requests.inc({ method: request.getHttpMethod(), status });
      }
    };
    const baseServer = new ServerConfiguration(this.url, {});
    return createConfiguration({ baseServer, httpApi: wrapHttpLibrary({ send }) });
  }

  /** Reads the whole answer, so that the deadline covers credentials, connection and body. */
  async #send(request: RequestContext, signal: AbortSignal | undefined): Promise<ResponseContext> {
    await this.#kubeConfig.applySecurityAuthentication(request);
    if (signal) request.setSignal(signal);
    request.setHeaderParam('User-Agent', 'tradewind-operator');
    if (request.getHeaders()['Content-Type'] === PatchStrategy.JsonPatch)
      request.setHeaderParam('Content-Type', PatchStrategy.MergePatch);
    const { httpStatusCode, headers, body } = await this.#http.send(request).toPromise();
    const whole = Buffer.from(await body.text());
    return new ResponseContext(httpStatusCode, headers, new SelfDecodingBody(Promise.resolve(whole)));
  }
}

function explain(error: unknown): unknown {
  const { code } = error as { code?: unknown };
  return code === 'timed-out' || code === 'bulkhead-full'
    ? new Error('the API server did not answer in time')
    : unwrapFetchError(error);
}
