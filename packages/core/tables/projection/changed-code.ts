import { ingredientOfOption, ingredientsOfHandlers } from '../../parts/code/derivation.ts';
import {
  describeRebuild,
  judgeCode,
  ownEventsAmong,
  refuseChange,
  type DeclaredCode,
} from '../../parts/code/history.ts';
import type { Projection } from './definition.ts';
import { findLoss } from './expiry.ts';
import { askRebuild, type ProjectionState } from './state.ts';
import { commitChange, type RunningProjection } from './writer.ts';

/** Collects all that decides a projection's rows. */
export function codeOf({ revision, handlers, definition }: Projection, service: string): DeclaredCode {
  return {
    revision,
    ingredients: [
      ...ingredientsOfHandlers(handlers, []),
      ingredientOfOption('list of tables', definition.fills.toSorted()),
    ],
    ownEvents: ownEventsAmong(
      handlers.map(({ event }) => event),
      service,
    ),
  };
}

/**
 * Makes sure that this process does not go on with tables that other code has filled. Under `tradewind start` it asks for a
 * rebuild, if the log can bring the rows back.
 * @throws CodedError `declaration-invalid`
 */
export async function checkCode(running: RunningProjection): Promise<void> {
  const { projection, store, runtime, code } = running;
  const keepsRows = ({ version, phase }: ProjectionState) =>
    version === projection.version && phase.type !== 'emptying';
  const state = (await store.progressOf(projection.name).read())?.state;
  if (!state || !keepsRows(state)) return;
  const verdict = judgeCode(state.code, code);
  if (verdict.type === 'accepted' && verdict.history === state.code) return;
  const rebuilds = verdict.type === 'changed' && running.rebuildsChanged && !(await findLoss(running));
  if (rebuilds) runtime.logger.warn({ code: 'declaration-doubtful' }, describeRebuild(projection, verdict.what));
  else if (verdict.type === 'changed') refuseChange(projection, verdict);
  await commitChange(running, async (is) => {
    if (rebuilds) return { state: askRebuild({ ...is, code: undefined }, is.version, runtime.clock.now()) };
    const again = judgeCode(is.code, code);
    return { state: keepsRows(is) && again.type === 'accepted' ? { ...is, code: again.history } : is };
  });
}
