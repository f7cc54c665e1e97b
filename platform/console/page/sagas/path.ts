import { scopedTarget } from '@tradewind/messages/tenant.ts';

export function sagaPath(name: string, id: string, tail = ''): string {
  return scopedTarget(id, (own) => `/sagas/${name}/${own}${tail}`);
}
