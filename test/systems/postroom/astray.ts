import { system } from 'tradewind';
import { postroomService } from './system.ts';

export default system('post', { services: [postroomService], workload: './astray-workload.ts' });
