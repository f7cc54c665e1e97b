import { partsIn } from '@tradewind/console/system-parts.ts';
import { Argument } from 'commander';
import type { OperatorApi } from '../../api.ts';
import { suggest } from '../../completion/suggest.ts';
import type { OwnProjection } from '../../extension.ts';
import { formatCount } from '../../number-format.ts';
import { fetchRoutes, unknownName } from '../../served-routes.ts';
import { UserError, writeResult, type CommandContext } from '../../terminal.ts';

/**
 * A view, or a hand-written read model. `group` is set only for the latter, since a view reports its consumer group.
 */
export type Projection = Omit<OwnProjection, 'group'> & { group?: string; isInPlace?: true };

/** What a command has done to one view: `value` for `--json`, and otherwise `text`. */
export interface Outcome {
  value: object;
  text: string;
  isInterrupted?: boolean;
}

/** The read models that commands can name. */
export class Projections {
  readonly own: readonly OwnProjection[];
  /** A name for the examples in the help. */
  readonly example: string;
  readonly #context: CommandContext;
  readonly #declared: string[];

  constructor(context: CommandContext, own: readonly OwnProjection[]) {
    this.#context = context;
    this.own = own;
    this.#declared = [...own.map(({ name }) => name), ...context.system.names.views];
    this.example = this.#declared[0] ?? 'SERVICE.VIEW';
  }

  argument(): Argument {
    return suggest(new Argument('<projection>', 'name of a view, or of a service for all its views'), this.#declared);
  }

  /** Fetches all views and read models that the platform serves. */
  async fetchAll(api: OperatorApi): Promise<Projection[]> {
    const routes = await fetchRoutes(api);
    const own = this.own.filter((each) => routes.some(({ path }) => path === `${each.path}/rebuild`));
    const { views, projections } = partsIn(routes);
    const inPlace = projections.map((name) => ({ ...toProjection(name), isInPlace: true as const }));
    return [...own, ...views.map(toProjection), ...inPlace];
  }

  /**
   * Runs a command on each view that a name selects, one after the other, and prints the outcomes.
   * @param given `SERVICE.VIEW`, the name of a view that only one service has, or that of a service for all its views.
   * @throws UserError
   */
  async runOn(
    api: OperatorApi,
    { given, json }: { given: string; json?: true | undefined },
    work: (projection: Projection) => Promise<Outcome>,
  ): Promise<void> {
    const all = await this.fetchAll(api);
    const named = findNamed(all, given);
    if (named) {
      const { value, text } = await work(named);
      return writeResult(this.#context, json, value, () => text);
    }
    // A projection's rebuild empties its tables, so only its own name selects it.
    const views = all.filter(({ name, isInPlace }) => name.startsWith(`${given}.`) && !isInPlace);
    if (views.length === 0) throw unknownName('projection', given, namesOf(all));
    const values: object[] = [];
    for (const view of views) {
      const { value, text, isInterrupted } = await work(view);
      values.push({ name: view.name, ...value });
      if (!json) writeResult(this.#context, json, value, () => `${view.name}: ${text}`);
      if (isInterrupted) break;
    }
    if (json) writeResult(this.#context, json, values, () => '');
  }
}

/** @throws UserError if several services have a view of that name */
function findNamed(all: Projection[], given: string): Projection | undefined {
  const exact = all.find(({ name }) => name === given);
  const found = exact ? [exact] : all.filter(({ name }) => name.endsWith(`.${given}`));
  if (found.length <= 1) return found[0];
  throw new UserError(`several services have a view ${given}: write ${namesOf(found).join(' or ')}`);
}

function namesOf(projections: Projection[]): string[] {
  return projections.map(({ name }) => name);
}

function toProjection(name: string): Projection {
  return { name, path: `/views/${name}`, row: 'row', summarise: (rows: number) => formatCount(rows, 'row') };
}
