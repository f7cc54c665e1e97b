import {
  activityPerOrder,
  countStatements,
  readActivity,
  rowsWritten,
  type TableActivity,
} from './database-activity.ts';
import type { MeasuredProgram } from './measured-program.ts';

/** The database work for one order. Unlike times, these counts hardly depend on the machine. */
export interface OrderCounts {
  commits: number;
  statements: number;
  rows: number;
  walKilobytes: number;
  /** The growth of the tables whose rows stay for ever, with their indexes. */
  keptKilobytes: number;
}

/** Matches the tables whose rows are deleted when their work is done, or by pruning. */
const TRANSIENT = /\.(outbox_\w+|timers|inbox|answers)$|( |__)tasks\./;

/** Starts to count. @returns a function that ends the count, and divides it by the number of orders */
export async function startCounting(program: MeasuredProgram): Promise<(orders: number) => Promise<OrderCounts>> {
  const read = () => Promise.all([readActivity(program.folder), countStatements(program.folder)]);
  const [before, statementsBefore] = await read();
  return async (orders) => {
    const [after, statementsAfter] = await read();
    const { commits, walKilobytes, tables } = activityPerOrder(before, after, orders);
    const sum = (of: (table: TableActivity, name: string) => number) =>
      [...tables].reduce((total, [name, table]) => total + of(table, name), 0);
    return {
      commits,
      walKilobytes,
      statements: (statementsAfter - statementsBefore) / orders,
      rows: sum(rowsWritten),
      keptKilobytes: sum(({ kilobytes }, name) => (TRANSIENT.test(name) ? 0 : kilobytes)),
    };
  };
}
