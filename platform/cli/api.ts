import type { TokenSubject } from '@tradewind/chassis/jose/issuer.ts';
import { RetryingClient, type ClientReply, type ClientRequest } from '@tradewind/client/client.ts';
import { cacheToken } from '@tradewind/client/cache-token.ts';
import type { Command } from 'commander';
import { openGateway, openIssuer } from './gateway.ts';
import { ChangeOutcome } from './change-outcome.ts';
import { resolveTarget } from './target.ts';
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

/** The public API, as an operator. */
export interface OperatorApi {
  /** Of the gateway. */
  readonly origin: string;
  /** Requests that had to be sent more than once. */
  readonly resent: number;
  /** Resolves with any answer. @throws UserError when there is none within the retry window. */
  send(what: ClientRequest): Promise<ClientReply>;
  /** Gives up at the next failure instead of retrying. */
  stopRetrying(): void;
  /** @returns the answer's body. @throws Refused where it is a problem. */
  request<Body>(what: ClientRequest): Promise<Body>;
}

interface ApiOptions {
  /** How long to retry during an outage. */
  retryWindowMs?: number;
  /** Idempotency key of the command, by which a user can ask again. */
  key?: string;
  /** The command continues where it stopped when run again: no advice about uncertain changes is needed. */
  resumable?: true;
  /** Whose token is sent. Default: an operator's. */
  caller?: TokenSubject;
}

/**
 * Does `work` with the API of the platform that the command names.
 * @throws Uncertain where what it changes may have been changed, or was in part.
 */
export async function withApi<T>(
  command: Command,
  terminal: CommandContext,
  work: (api: OperatorApi) => Promise<T>,
  { retryWindowMs = RETRY_WINDOW_MS, key, resumable, caller = { operator: 'cli' } }: ApiOptions = {},
): Promise<T> {
  const place = resolveTarget(command, terminal);
  const issuer = await openIssuer(place, terminal.env);
  const gateway = await openGateway(place, terminal.env);
  const token = cacheToken(() => issuer.issue(caller));
  const client = new RetryingClient({ origin: () => gateway.origin, token, retryWindowMs });
  const outcome = new ChangeOutcome(key);
  const send = async (what: ClientRequest) => {
    await token(); // without one nothing is sent, and so nothing uncertain
    const sent = client.send({ ...what, onUncertain: () => outcome.markUncertain(what) }).catch((error: unknown) => {
      throw new UserError(
        `the platform does not answer at ${gateway.origin}: ${error instanceof Error ? error.message || error.name : String(error)}`,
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

/** The platform's reason for refusing a request, in one line. @param name gives the name of a field by its JSON pointer. */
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
      : (detail ?? title ?? `status ${status}`);
  return new Refused(code, status, `${said.replaceAll('\n', ' ').replace(/\.$/, '')} (${code})`);
}

/** The option that a place in the request came from; the place itself where there is none. */
function findOption(pointer: string, { options }: Command, { fieldOptions = {} }: Wording): string {
  const field = pointer.split('/')[2] ?? '';
  const names = [field, ...(Object.hasOwn(fieldOptions, field) ? (fieldOptions[field] ?? []) : [])];
  return options.find((option) => names.includes(option.attributeName()))?.long ?? pointer;
}

/** A path of the API; escapes the ids in it. */
export function apiPath(parts: TemplateStringsArray, ...ids: string[]): string {
  return parts.reduce((path, part, index) => `${path}${encodeURIComponent(ids[index - 1] ?? '')}${part}`);
}
