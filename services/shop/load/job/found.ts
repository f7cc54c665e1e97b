import { databasesOf } from '@tradewind/access/databases.ts';
import { readConfig } from '@tradewind/chassis/config.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { encodeStoredOrders } from '../attempts.ts';
import { findOrders } from '../find-orders.ts';
import { readConnectionInfo } from '@tradewind/kubernetes/connection-info.ts';
import { shop } from '../../loaded.ts';
import { config } from './config.ts';

/** Prints what the stores hold of a run (RUN). Exit 0 it did, 2 it could not. */
try {
  const { RUN } = readConfig(config.pick({ RUN: true }), process.env);
  process.stdout.write(
    `${encodeStoredOrders(await findOrders(readConnectionInfo(databasesOf(shop), process.env).databases, RUN))}\n`,
  );
} catch (error) {
  process.stderr.write(`found: ${errorMessage(error)}\n`);
  process.exitCode = 2;
}
