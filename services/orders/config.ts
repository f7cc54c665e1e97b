import {
  addressesOf,
  databaseConfig,
  logConfig,
  peersConfig,
  processConfig,
  tasksConfig,
} from '@tradewind/service-runner/config.ts';
import { z } from 'zod';
import { ordersSettings } from './settings.ts';

/** Environment variables of the process. */
export const config = z.object({
  ...processConfig,
  ...peersConfig,
  ...databaseConfig,
  ...logConfig,
  ...tasksConfig,
  INVENTORY_URL: addressesOf('inventory'),
  ...ordersSettings.shape,
});
