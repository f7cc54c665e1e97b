import { migrateService } from 'tradewind/process/migrate.ts';
import service from '../service.ts';

await migrateService(service, process.env);
