import { reportPath } from '../../commands/dead-letters/describe.ts';
import type { CommandReport } from '../../commands/report.ts';
import type { SagaSummary } from './schemas.ts';

/** Of many steps, such as the items of a list, only the first are looked up. */
const MAX_LOOKED_UP = 3;

export type LastError = NonNullable<CommandReport['failure']> & { step: string };

/**
 * Asks the services that a saga waits for why its commands fail. A service that does not answer is left out. A browser can
 * import this file.
 */
export async function fetchLastErrors(
  { waits = [] }: Pick<SagaSummary, 'waits'>,
  get: (path: string) => Promise<CommandReport | undefined>,
): Promise<LastError[]> {
  const unanswered = waits.flatMap(({ step, undoes, command }) =>
    command ? { step, undone: undoes?.step, ...command } : [],
  );
  const asked = unanswered.slice(0, MAX_LOOKED_UP).map(async ({ step, undone = step, service, ...ids }) => {
    const report = await get(reportPath(service, ids)).catch(() => undefined);
    const { failure } = report ?? {};
    return failure ? [{ step: failure.isOfStep ? undone : step, ...failure }] : [];
  });
  return (await Promise.all(asked)).flat();
}
