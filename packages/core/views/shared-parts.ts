import { count } from '@tradewind/chassis/config.ts';
import type { Part } from '../parts/part.ts';
import { settings } from '../parts/settings.ts';
import { orphansConfig } from '../parts/stored-names.ts';
import type { ViewMetrics } from './metrics.ts';

// All views and projections of a service share these parts.

export const viewSettings = settings({
  VIEW_PATIENCE_MS: count.default(2_000).describe('How long a read of a view waits for the write that `after` names'),
  ...orphansConfig,
});

export const viewMetrics: Part<ViewMetrics, never> = {
  kind: 'metrics',
  name: 'views',
};
