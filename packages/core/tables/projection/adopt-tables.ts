import { tableErrors } from '../errors.ts';
import type { Folding } from './fold.ts';
import { askRebuild, firstState } from './state.ts';

/**
 * Makes the projection's tables its own, and stores its first state. A table has one owner: if it was another projection's,
 * as before a renaming, that one stops, and this one rebuilds.
 * @param isLogWhole says whether a rebuild could bring the other projection's rows back.
 * @throws CodedError `tables-refused`
 */
export function adoptTables({ projection, store }: Folding, now: number, isLogWhole = async () => true): Promise<void> {
  const [{ name, version }, { fills }] = [projection, projection.definition];
  return store.transact('write', async (transaction) => {
    const progress = store.progressOf(name, transaction);
    const owners = (await progress.lockOthers()).filter(({ state }) =>
      state.tables.some((each) => fills.includes(each)),
    );
    await progress.create(firstState(version, now));
    const { state } = await progress.lock();
    const inherited = owners.length > 0 && (await isLogWhole()) ? owners.flatMap((each) => each.state.tables) : [];
    const unfit = await store.contentsIn(transaction).findUnfit(fills, [...state.tables, ...inherited]);
    if (unfit) throw tableErrors.error('tables-refused', `the projection ${name} fills ${unfit}`);
    for (const owner of owners) {
      const left = {
        ...owner.state,
        positions: [],
        tables: owner.state.tables.filter((each) => !fills.includes(each)),
      };
      await store.progressOf(owner.name, transaction).save(askRebuild(left, left.version, now));
    }
    const added = fills.filter((each) => !state.tables.includes(each));
    const next = owners.length > 0 ? askRebuild(state, version, now) : state;
    await progress.save({ ...next, tables: [...state.tables, ...added] });
  });
}
