import { Argument } from 'commander';
import type { OperatorApi } from '../../api.ts';
import { suggest } from '../../completion/suggest.ts';
import type { OwnProjection } from '../../extension.ts';
import { formatCount } from '../../number-format.ts';
import { fetchRoutes, unknownName } from '../../served-routes.ts';
import { partsIn } from '../../system-names.ts';
import { UserError, type CommandContext } from '../../terminal.ts';

/**
 * A view, or a hand-written read model. `group` is set only for the latter, since a view reports its consumer group.
 */
export type Projection = Omit<OwnProjection, 'group'> & { group?: string; isInPlace?: true };

/** The read models that commands can name. */
export class Projections {
  readonly own: readonly OwnProjection[];
  /** A name for the examples in the help. */
  readonly example: string;
  readonly #declared: string[];

  constructor({ system }: CommandContext, own: readonly OwnProjection[]) {
    this.own = own;
    this.#declared = [...own.map(({ name }) => name), ...system.names.views];
    this.example = this.#declared[0] ?? 'SERVICE.VIEW';
  }

  argument(): Argument {
    return suggest(new Argument('<projection>', 'name of the view'), this.#declared);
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
   * Finds a view by name.
   * @param given `SERVICE.VIEW`, or the name of a view that only one service has.
   * @throws UserError
   */
  async find(api: OperatorApi, given: string): Promise<Projection> {
    const all = await this.fetchAll(api);
    const exact = all.find(({ name }) => name === given);
    const [found, ...others] = exact ? [exact] : all.filter(({ name }) => name.endsWith(`.${given}`));
    const namesOf = (some: Projection[]) => some.map(({ name }) => name);
    if (!found) throw unknownName('projection', given, namesOf(all));
    if (others.length === 0) return found;
    throw new UserError(`several services have a view ${given}: write ${namesOf([found, ...others]).join(' or ')}`);
  }
}

function toProjection(name: string): Projection {
  return { name, path: `/views/${name}`, row: 'row', summarise: (rows: number) => formatCount(rows, 'row') };
}
