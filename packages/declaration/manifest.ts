// Releases offer these names of the engine under this import path.
export * from '@tradewind/engine/manifest.ts';
