import { ingredientOfOption, ingredientsOfHandlers } from '../../parts/code/derivation.ts';
import { ownEventsAmong, type DeclaredCode } from '../../parts/code/history.ts';
import type { Projection } from './definition.ts';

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
