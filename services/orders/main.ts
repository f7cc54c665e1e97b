import { runDeclared } from '@tradewind/service-runner/run-declared.ts';
import service from './service.ts';

await runDeclared(service, process.env);
