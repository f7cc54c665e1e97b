import { viewStoreContract } from '../../contract/store.contract.ts';
import { memoryViewStore } from './store.ts';

viewStoreContract('memory', () => memoryViewStore());
