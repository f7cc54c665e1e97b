import { HttpMethod, KubeConfig, RequestContext } from '@kubernetes/client-node';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { Agent, type Dispatcher } from 'undici';

/**
 * The connection pool is replaced this often, so that it uses a renewed certificate and spreads over the API servers
 * behind a load balancer.
 */
const POOL_LIFETIME_MS = 60_000;
/** A credential plugin that has not ended after this time is run again. */
const PLUGIN_PATIENCE_MS = 60_000;
export const ANSWER_WITHIN_MS = 5_000;

/**
 * A KubeConfig whose requests share connections. The client library's own KubeConfig opens a TLS connection for each
 * request, and runs a credential plugin once for each request that finds the token expired. The connections speak
 * HTTP/1.1, so each carries one request at a time. With HTTP/2, undici sends nothing after a GOAWAY until the open
 * streams have ended, and a dead connection outlives the requests that time out on it.
 */
export class PooledKubeConfig extends KubeConfig {
  readonly #clock: Clock;
  #pool: { agent: Dispatcher; dispatcher: Dispatcher; openedAt: number } | undefined;
  #authenticating: { result: Promise<RequestContext>; begunAt: number } | undefined;
  #isClosed = false;

  constructor(source: KubeConfig, clock: Clock) {
    super();
    this.loadFromOptions(source);
    this.#clock = clock;
  }

  override async applySecurityAuthentication(request: RequestContext): Promise<void> {
    const authenticated = await this.#authenticate();
    if (this.#isClosed) throw new Error('the connection to the API server is closed');
    for (const [name, value] of Object.entries(authenticated.getHeaders())) request.setHeaderParam(name, value);
    request.setDispatcher(this.#choosePool(authenticated));
  }

  /** Makes the next request run the credential plugin again, and use the certificate that it gets. */
  forgetCredentials(): void {
    this.setExecCredentialPluginPolicy(undefined); // The client drops its cached credentials when the policy is set.
    this.#pool = undefined;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#pool?.agent.destroy();
  }

  #authenticate(): Promise<RequestContext> {
    const now = this.#clock.elapsed();
    if (this.#authenticating && now - this.#authenticating.begunAt < PLUGIN_PATIENCE_MS)
      return this.#authenticating.result;
    const blank = new RequestContext(this.getCurrentCluster()?.server ?? '', HttpMethod.GET);
    const result = super
      .applySecurityAuthentication(blank)
      .then(() => blank)
      .finally(() => {
        if (this.#authenticating?.result === result) this.#authenticating = undefined;
      });
    this.#authenticating = { result, begunAt: now };
    return result;
  }

  /**
   * Chooses the connection pool for a request. A pool that is replaced needs no closing: undici ends its connections
   * once they are idle.
   */
  #choosePool(authenticated: RequestContext): Dispatcher {
    const now = this.#clock.elapsed();
    if (!this.#pool || now - this.#pool.openedAt >= POOL_LIFETIME_MS) {
      const agent = authenticated.getDispatcher() ?? new Agent();
      this.#pool = { agent, dispatcher: agent.compose(overHttp1), openedAt: now };
    }
    return this.#pool.dispatcher;
  }
}

const HTTP1 = { allowH2: false, headersTimeout: ANSWER_WITHIN_MS };
const overHttp1: Dispatcher.DispatcherComposeInterceptor = (dispatch) => (options, handler) =>
  dispatch({ ...options, ...HTTP1 }, handler);
