export { migrateService } from '@tradewind/service-runner/process/migrate.ts';
