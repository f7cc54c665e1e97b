/**
 * Gives the shop the defaults 0.8, unless the environment names others. Its system does not declare them, since an
 * installation of an earlier release must keep its behaviour.
 */
export function withPatience(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return { ...env, TRADEWIND_DEFAULTS: env.TRADEWIND_DEFAULTS || '0.8' };
}
