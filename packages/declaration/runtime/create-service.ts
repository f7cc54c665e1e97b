// Releases offer these names of the engine under this import path.
export { createParts, createService, derivedEventsOf, readSettings } from '@tradewind/engine/create-service.ts';
export { defaultsOf, type ServicePorts, type SettingValues } from './service-ports.ts';
