import { ChildProcess } from 'node:child_process'
import { intercept } from './native.ts'

const PREFIX = 'NODE_OPTIONS='

/** Passes the agent on to a child whose environment has been replaced, as by cross-env or a test that starts its server. */
export function preloadInChildren(preloadOption: string): void {
  intercept(ChildProcess.prototype, 'spawn', (proceed, [options]) => {
    const pairs: readonly string[] = options.envPairs ?? []
    const given = pairs.find((pair) => pair.startsWith(PREFIX)) ?? PREFIX
    if (given.includes(preloadOption)) return proceed()
    const envPairs = [
      ...pairs.filter((pair) => pair !== given),
      `${PREFIX}${preloadOption} ${given.slice(PREFIX.length)}`,
    ]
    return proceed([{ ...options, envPairs }])
  })
}
