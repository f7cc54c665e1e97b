import { readConfig } from '@tradewind/chassis/config.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { readConnectionInfo } from '@tradewind/kubernetes/connection-info.ts';
import { databasesOf } from '@tradewind/run/running-system/databases.ts';
import { shop } from '../../loaded.ts';
import { encodeStoredOrders } from '../attempts.ts';
import { findOrders } from '../find-orders.ts';
import { config } from './config.ts';

/** A Job that prints the stored orders of the run RUN. It exits with 0, or with 2 if it could not. */
try {
  const { RUN } = readConfig(config.pick({ RUN: true }), process.env);
  process.stdout.write(
    `${encodeStoredOrders(await findOrders(readConnectionInfo(databasesOf(shop), process.env).databases, RUN))}\n`,
  );
} catch (error) {
  process.stderr.write(`found: ${errorMessage(error)}\n`);
  process.exitCode = 2;
}
