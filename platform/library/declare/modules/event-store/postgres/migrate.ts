export { migrate } from '@tradewind/event-store/postgres/migrate.ts';
