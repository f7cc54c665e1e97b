import { viewStoreConformance } from '../../conformance/store.conformance.ts';
import { memoryViewStore } from './store.ts';

viewStoreConformance('memory', () => memoryViewStore());
