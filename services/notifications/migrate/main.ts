import { runMigration } from '@tradewind/service-runner/migrate.ts';
import service from '../service.ts';

await runMigration(service, process.env);
