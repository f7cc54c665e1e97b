export { PostgresPool } from '@tradewind/chassis/postgres/pool.ts';
