import { part } from '@tradewind/core/parts/custom.ts';
import { settings } from '@tradewind/core/parts/settings.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem, system, type System } from '@tradewind/core/systems/system.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';

/** Creates a system whose services each have an event store and the setting `MOOD`, and do nothing. */
export function sampleSystem(...names: string[]): System {
  const mood = settings({ MOOD: z.enum(['calm', 'wild']).default('calm') });
  const services = names.map((name) =>
    service(contract(name), [part({ store: true, uses: [mood], create: () => ({}) })]),
  );
  return assembleSystem(system('sample', { services }), services);
}
