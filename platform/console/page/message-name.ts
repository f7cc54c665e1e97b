import type { Outline } from '@tradewind/declaration/outline-types.ts';

/** `Held` for `tradewind.rooms.held.v1`. A type that no contract has loses only its prefix and its version. */
export function nameOfMessage(wireType: string, { services }: Outline): string {
  const type = wireType.replace(/\.v\d+$/, '');
  const known = services.flatMap(({ events, commands }) => [...events, ...commands]).find((each) => each.type === type);
  return known?.name ?? type.replace(/^tradewind\./, '');
}
