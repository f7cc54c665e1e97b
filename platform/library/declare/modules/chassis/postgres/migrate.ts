export { migrate } from '@tradewind/chassis/postgres/migrate.ts';
