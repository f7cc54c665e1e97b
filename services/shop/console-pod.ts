import { runConsole } from '@tradewind/kubernetes/console/run.ts';
import { shop } from './loaded.ts';

await runConsole(shop, process.env);
