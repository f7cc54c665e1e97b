import { httpErrors } from '@tradewind/chassis/http/client.ts';
import { LogThrottle } from '@tradewind/chassis/log-throttle.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Contract, Named } from '@tradewind/messages/contract.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { personalFieldsOf, replacePersonal } from '@tradewind/messages/personal.ts';
import { checkEvents } from '../../parts/own-events.ts';
import { textsIn } from '../../privacy/mentions.ts';
import { LONGEST_WAIT_MS, RetryAfter } from '../../workers/retries.ts';
import { afterEffect } from '../../workers/runtime/errors.ts';
import type { Program } from '../program.ts';
import { COMMANDS_PATH, QUESTIONS_PATH, toCommandEvent, type CommandCall, type RemoteClient } from '../protocol.ts';
import { fitTo } from '../reading/dialects.ts';
import { programErrors } from '../reading/errors.ts';
import { eventsIn, readAnswer, toRequest } from './messages.ts';
import { SlowFailures } from './slow-failures.ts';

const QUESTION_WITHIN_MS = 10_000;
const LOG_INTERVAL_MS = 10_000;

/** Opens the client for the program of a remote service. The program need not run yet. */
export async function openRemote(
  contract: Contract,
  { name, health, urlVariable, secretVariable }: Program,
  { [urlVariable]: url = '', [secretVariable]: secret = '' }: Record<string, string | undefined>,
  runtime: ServiceRuntime,
): Promise<RemoteClient> {
  const { openProgramClient } = await import('@tradewind/balancer/undici/program-client.ts');
  const { clock, logger } = runtime;
  // A command may fail for its own data, and is repeated far more often than others come. So only an absent program opens the breaker.
  const http = openProgramClient({ url, health }, { ...runtime, breaksOn: 'unreachable' });
  const slow = new SlowFailures(clock);
  const outages = new LogThrottle(clock, LOG_INTERVAL_MS);

  const call = async (
    request: ReturnType<typeof toRequest>,
    withinMs: number,
    signal?: AbortSignal,
    findPersonal?: () => string[],
  ) => {
    try {
      const sent = {
        ...request,
        service: `${name}-program`,
        deadline: clock.now() + withinMs,
        repeatable: true,
        signal,
      };
      return readAnswer(request, await http.send(sent), secret, findPersonal);
    } catch (cause) {
      if (!isOutage(cause)) throw cause;
      const error = programErrors.error('program-unavailable', cause.message, { cause });
      // The program's own words may have personal values, which this logger does not hide.
      if (outages.count())
        logger.warn(
          { code: error.code },
          `the work of ${name} waits for its program: ${String(cause.details?.['told'] ?? cause.message)}`,
        );
      throw error;
    }
  };

  return {
    // The worker's deadline ends the call, by its signal.
    perform: (command, signal) =>
      slow
        .run(command, () =>
          call(toRequest(COMMANDS_PATH, toCommandEvent(command), secret), LONGEST_WAIT_MS, signal, () =>
            listPersonal(command),
          ),
        )
        .then(
          (answer) => readEvents(contract, answer),
          (error: unknown) =>
            Promise.reject(programErrors.is(error, 'program-answer-invalid') ? afterEffect(error) : error),
        ),
    async ask(type, data, tenant) {
      const question = { type, tenant, data };
      try {
        const { answer } = await call(toRequest(QUESTIONS_PATH, question, secret), QUESTION_WITHIN_MS);
        return fitTo(contract.questions?.[type]?.answer, answer);
      } catch (cause) {
        throw cause instanceof RetryAfter ? programErrors.error('program-unavailable', 'it is busy', { cause }) : cause;
      }
    },
    close: () => http.close(),
  };
}

function listPersonal({ command: { type, definition }, data }: CommandCall): string[] {
  const values: unknown[] = [];
  replacePersonal(personalFieldsOf(type, definition.schema), data, ({ value }) => (values.push(value), value));
  return textsIn(values);
}

function readEvents(contract: Contract, answer: ReturnType<typeof readAnswer>): Named[] {
  try {
    const events = eventsIn(contract, answer);
    checkEvents(contract, events);
    return events;
  } catch (error) {
    throw afterEffect(error);
  }
}

/** An outage uses up no attempt. A broken connection does, since the command itself may crash the program. */
function isOutage(error: unknown): error is CodedError {
  if (!(error instanceof CodedError)) return false;
  return ['program-unavailable', 'breaker-open'].includes(error.code) || httpErrors.is(error, 'http-unreachable');
}
