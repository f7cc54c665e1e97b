import { readConfig } from '@tradewind/chassis/config.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { countCommits } from '@tradewind/core/commands/runtime/shared-commits/metrics.ts';
import { SharedCommits } from '@tradewind/core/commands/runtime/shared-commits/shared-commits.ts';
import { canShareCommits } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { z } from 'zod';
import { sharingConfig } from './config.ts';

/** Creates the shared commits of a service that has a database to itself, unless `SHARED_COMMITS` is off. */
export function shareWithinService(
  declared: DeclaredService,
  { clock, metrics }: ServiceRuntime,
  env: Record<string, string | undefined>,
) {
  const isOn = canShareCommits(declared) && readConfig(z.object(sharingConfig), env).SHARED_COMMITS === 'on';
  return isOn ? new SharedCommits(clock, countCommits(metrics), 'service') : undefined;
}
