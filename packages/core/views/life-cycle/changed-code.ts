import { declarationErrors } from '@tradewind/messages/declaration-error.ts';
import { describeRebuild, judgeCode, refuseChange } from '../../parts/code/history.ts';
import type { DeclaredReadModel, ReadModel, StoredCode } from './read-model.ts';

/**
 * Makes sure that this process does not go on with rows that other code has made. Under `tradewind start` it discards such rows,
 * if the log can bring them back.
 * @returns what has become of the stored rows
 * @throws CodedError `declaration-invalid`
 */
export async function checkCode(
  { declared, rebuildsChanged, runtime }: ReadModel,
  stored: StoredCode | undefined,
): Promise<'kept' | 'discarded'> {
  if (!stored) return 'kept';
  const { history, otherIndexes } = stored;
  const code = stored.declared();
  const verdict = judgeCode(history, code);
  const change = otherIndexes ? `it is stored with ${otherIndexes}` : verdict.type === 'changed' && verdict.what;
  if (change && rebuildsChanged && !(await stored.wouldLoseRows())) {
    runtime.logger.warn({ code: 'declaration-doubtful' }, describeRebuild(declared, change));
    await stored.discardRows();
    return 'discarded';
  }
  if (otherIndexes) refuseIndexes(declared, otherIndexes);
  if (verdict.type === 'changed') refuseChange(declared, verdict);
  if (verdict.history === history) return 'kept';
  await stored.changeHistory((is) => {
    const again = judgeCode(is, code);
    return again.type === 'changed' ? refuseChange(declared, again) : again.history;
  });
  return 'kept';
}

function refuseIndexes({ kind, name, version, declaredAt }: DeclaredReadModel, stored: string): never {
  throw declarationErrors.error(
    'declaration-invalid',
    `version ${version} of the ${kind} ${name} is stored with ${stored}: raise its version to change that`,
    { cause: declaredAt },
  );
}
