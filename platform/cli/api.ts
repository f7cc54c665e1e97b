import type { TokenSubject } from '@tradewind/chassis/jose/issuer.ts';
import { cacheToken } from '@tradewind/client/cache-token.ts';
import type { ClientReply, ClientRequest } from '@tradewind/client/client.ts';
import type { Get } from '@tradewind/console/incidents/observe.ts';
import { operatorName } from '@tradewind/run/os/operator-name.ts';
import type { Command } from 'commander';
import { ChangeOutcome } from './change-outcome.ts';
import { findInstallation } from './installation/find.ts';
import type { Installation } from './installation/installation.ts';
import { flushOutput, UserError, type CommandContext, type Wording } from './terminal.ts';

const RETRY_WINDOW_MS = 10_000;

/** The platform refused a request. */
export class Refused extends UserError {
  override readonly name = 'Refused';
  readonly code: string;
  readonly status: number;
  constructor(code: string, status: number, message: string) {
    super(message);
    this.code = code;
    this.status = status;
  }
}

/** A client of the public API that authenticates as an operator. */
export interface OperatorApi {
  /** The gateway's origin. */
  readonly origin: string;
  /** The number of requests that had to be sent more than once. */
  readonly resent: number;
  /**
   * Sends a request, and resolves with the response, whatever its status.
   * @throws UserError when there is none within the retry window.
   */
  send(what: ClientRequest): Promise<ClientReply>;
  /** Gives up at the next failure instead of retrying. */
  stopRetrying(): void;
  /**
   * Sends a request, and returns the response's body.
   * @throws Refused if the response is a problem.
   */
  request<Body>(what: ClientRequest): Promise<Body>;
}

interface ApiOptions {
  /** How long to retry during an outage. */
  retryWindowMs?: number;
  /** The command's idempotency key, with which a user can safely run it again. */
  key?: string;
  /**
   * Set if the command continues where it stopped when run again, so that no advice about uncertain changes is needed.
   */
  resumable?: true;
  /**
   * The caller whose token is sent. Default: the operator `cli`, with the name of the person at the shell as its actor.
   */
  caller?: TokenSubject;
  /** The tenant of that caller. */
  tenant?: string | undefined;
}

/**
 * Runs `work` with a client for the platform that the command names.
 * @throws UncertainOutcome if a change may have been made, or was made in part.
 */
export async function withApi<T>(
  command: Command,
  terminal: CommandContext,
  work: (api: OperatorApi) => Promise<T>,
  options: ApiOptions = {},
): Promise<T> {
  await using installation = findInstallation(command, terminal);
  return await useApi({ installation, command, terminal }, work, options);
}

/** A command that calls the API of an installation. */
export interface ApiCaller {
  installation: Installation;
  command: Command;
  terminal: CommandContext;
}

/** Like `withApi`, for a command that has found its installation already. */
export async function useApi<T>(
  { installation, command, terminal }: ApiCaller,
  work: (api: OperatorApi) => Promise<T>,
  { retryWindowMs = RETRY_WINDOW_MS, key, resumable, caller, tenant }: ApiOptions,
): Promise<T> {
  const issuer = await installation.openIssuer();
  const gateway = await installation.openGateway();
  // All users call as `cli`, and so share idempotency keys: a colleague can repeat a command without a second effect.
  const subject = caller ?? { operator: 'cli', actor: operatorName(terminal.env) };
  const token = cacheToken(() => issuer.issue({ ...subject, tenant }));
  // The HTTP client is slow to load, so only a command that calls the platform loads it.
  const { RetryingClient } = await import('@tradewind/client/client.ts');
  const client = new RetryingClient({ origin: () => gateway.origin, token, retryWindowMs });
  const hint = gateway.advice ? `; ${gateway.advice}` : '';
  const outcome = new ChangeOutcome(key);
  const send = async (what: ClientRequest) => {
    await token(); // The token is fetched first: if that fails, nothing was sent, so no outcome is uncertain.
    const onUncertain = () => {
      outcome.markUncertain(what);
      what.onUncertain?.();
    };
    const sent = client.send({ ...what, onUncertain }).catch((error: unknown) => {
      throw new UserError(
        `the platform does not answer at ${gateway.origin}: ${error instanceof Error ? error.message || error.name : String(error)}${hint}`,
      );
    });
    const reply = await (key === undefined || what.method === 'GET'
      ? sent
      : outcome.unlessInterrupted(sent, terminal.interrupted()));
    outcome.recordReply(what, reply);
    return reply;
  };
  try {
    const result = await work({
      origin: gateway.origin,
      get resent() {
        return client.resent;
      },
      send,
      stopRetrying: () => client.stopRetrying(),
      async request<Body>(what: ClientRequest): Promise<Body> {
        const reply = await send(what);
        if (reply.status >= 400) throw refusalFrom(reply, (pointer) => findOption(pointer, command, terminal.system));
        return reply.body as Body;
      },
    });
    await flushOutput(terminal);
    return result;
  } catch (error) {
    throw resumable ? error : outcome.explain(error);
  } finally {
    await client.close();
    await gateway.close();
  }
}

/** Returns a function for questions whose answers are optional. A service that is down is asked only once. */
export function toGet(api: OperatorApi): Get {
  api.stopRetrying();
  return <Body>(path: string) => api.request<Body>({ method: 'GET', path }).catch(() => undefined);
}

/** Returns the caller that `--customer` and `--roles` name; undefined for the operator. */
export function callerOf({ customer, roles }: { customer?: string; roles?: string[] }): TokenSubject | undefined {
  if (roles && customer === undefined) throw new UserError('--roles needs --customer, the id of the user');
  return customer === undefined ? undefined : { customer, roles };
}

/** Names the field at a JSON pointer into a request: `/body/name` is `name`. */
export function fieldAt(pointer: string): string {
  return pointer.replace(/^\/((body|query|path)\/(?=.))?/, '');
}

const NAME_THE_TENANT =
  'this system has tenants: give --tenant, or write the id of a saga or an aggregate as TENANT/ID';

/**
 * Turns a problem response into an error with a one-line reason.
 * @param name gives the name of a field by its JSON pointer.
 */
export function refusalFrom({ status, body }: ClientReply, name = (pointer: string) => pointer): Refused {
  const {
    code = 'no-problem-details',
    title,
    detail,
    errors = [],
  } = (typeof body === 'object' && body ? body : {}) as {
    code?: string;
    title?: string;
    detail?: string;
    errors?: { pointer: string; detail: string }[];
  };
  const said =
    errors.length > 0
      ? errors.map((each) => `${name(each.pointer)}: ${each.detail}`).join('; ')
      : code === 'tenant-missing'
        ? NAME_THE_TENANT
        : (detail ?? title ?? `status ${status}`);
  return new Refused(code, status, `${said.replaceAll('\n', ' ').replace(/\.$/, '')} (${code})`);
}

/** Maps a JSON pointer in a request to the command's option that supplied it; falls back to the pointer itself. */
function findOption(pointer: string, { options }: Command, { fieldOptions = {} }: Wording): string {
  const field = pointer.split('/')[2] ?? '';
  const names = [field, ...(Object.hasOwn(fieldOptions, field) ? (fieldOptions[field] ?? []) : [])];
  return options.find((option) => names.includes(option.attributeName()))?.long ?? pointer;
}

/** A template tag that builds an API path, and escapes the ids in it. */
export function apiPath(parts: TemplateStringsArray, ...ids: string[]): string {
  return parts.reduce((path, part, index) => `${path}${encodeURIComponent(ids[index - 1] ?? '')}${part}`);
}
