import type { Standing } from './standing.ts';

/** A tool cannot tell lost data from deleted data while some of a deleted tenant's is still there. */
export class DeletionUnfinished extends Error {
  override readonly name = 'DeletionUnfinished';

  constructor({ tenant, pendingIn }: Standing) {
    super(
      `the deleted tenant ${tenant} may still have data in ${pendingIn.join(', ')}: wait for its deletion to end, or finish it with \`tradewind recover\``,
    );
  }
}

/** @throws DeletionUnfinished */
export function requireFinished(all: Standing[]): void {
  const unfinished = all.find(({ state }) => state === 'deleting');
  if (unfinished) throw new DeletionUnfinished(unfinished);
}
