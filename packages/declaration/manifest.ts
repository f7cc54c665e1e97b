// Releases offer these names of the engine under this import path.
export {
  inspect,
  listOwnRoutes,
  manifestOf,
  type Manifest,
  type PublicRoute,
  type ServiceManifest,
} from '@tradewind/engine/manifest.ts';
