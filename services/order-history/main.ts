import { runService } from 'tradewind/process/run.ts';
import service from './service.ts';

await runService(service, process.env);
