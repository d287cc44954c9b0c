import module from 'node:module'

/**
 * Keeps the compiled code of the modules that this thread loads from now on, in Node's folder for that. It saves about a
 * tenth of a short command. Node 20 has no such cache, and `NODE_DISABLE_COMPILE_CACHE=1` turns it off.
 */
export function enableCompileCache(): void {
  const { enableCompileCache: enable } = module as { readonly enableCompileCache?: () => unknown }
  enable?.()
}
