import type { Outline } from '@tradewind/core/parts/outline-types.ts';

/**
 * Returns a message's short name, such as `Held` for `tradewind.rooms.held.v1`. An unknown type only loses its prefix
 * and version.
 */
export function nameOfMessage(wireType: string, { services }: Outline): string {
  const type = wireType.replace(/\.v\d+$/, '');
  const known = services.flatMap(({ events, commands }) => [...events, ...commands]).find((each) => each.type === type);
  return known?.name ?? type.replace(/^tradewind\./, '');
}
