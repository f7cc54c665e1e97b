import { gatewayConfigOf } from '@tradewind/gateway/config.ts';
import { configOf } from '@tradewind/host/declared-config.ts';
import type { z } from 'zod';
import { manifest, shop } from './shop.ts';

/** The environment variables of each process, by its service. */
export const configurations: Record<string, z.ZodObject> = {
  gateway: gatewayConfigOf(manifest),
  ...Object.fromEntries(shop.services.map((each) => [each.name, configOf(each)])),
};
