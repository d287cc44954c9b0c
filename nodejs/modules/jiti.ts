import { createRequire } from 'node:module'
import type { createJiti } from 'jiti'

type Jiti = ReturnType<typeof createJiti>
let loaded: Jiti | undefined

/** Loads jiti on first use, because runs without Node.js programs do not need it. */
export function jiti(): Jiti {
  if (loaded === undefined) {
    const { createJiti: create } = createRequire(import.meta.url)('jiti') as { createJiti: typeof createJiti }
    loaded = create(import.meta.url, { fsCache: false })
  }
  return loaded
}
