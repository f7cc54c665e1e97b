import { system } from 'tradewind';
import { pagesWith } from './pages.ts';

export default system('forum', { services: ['./users.ts', pagesWith()], workload: './workload.ts' });
