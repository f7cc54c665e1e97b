import type { Environment } from '@tradewind/running-system/local-config.ts';
import { count, readConfig } from '@tradewind/chassis/config.ts';
import type { System } from '@tradewind/declaration/system.ts';
import type { StartLimits } from '@tradewind/gateway/http/starts.ts';
import { z } from 'zod';

export const startsConfig = {
  STARTS_IN_FLIGHT: count
    .default(20)
    .describe(
      'Requests that start a saga, which a service works on at a time in one process. Further ones [wait in line](/docs/operate/gateway.md#more-starts-than-a-system-can-finish). Raise it together with `PREFETCH`',
    ),
};

/** Finds the routes of a system that start sagas, and reads their limit. @throws CodedError `config-invalid` */
export function readStartLimits({ services }: System, env: Environment): StartLimits {
  const served = services.flatMap(({ parts }) => parts.flatMap(({ serves }) => serves ?? []));
  return {
    paths: served.filter(({ action }) => action === 'start').map(({ route }) => route.path),
    inFlight: readConfig(z.object(startsConfig), env).STARTS_IN_FLIGHT,
  };
}
