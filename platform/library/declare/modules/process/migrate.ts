export { migrateService } from '@tradewind/host/process/migrate.ts';
