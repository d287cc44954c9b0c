/** Reports the requests of the tests to the hub, and keeps each response until the hub releases it. */
import { isConnected, keepAlive, send } from './channel.ts'
import type { Answer, Observer, Original } from './entries/originals.ts'
import { wallMs } from './native.ts'
import { runPostponedChecks } from './runners/test-phases.ts'
import { verifyVitestRunner } from './runners/vitest.ts'
import { idOf, isBackground, origins, state } from './state.ts'
import { isClockFaked } from './trial-clock.ts'

/** The hub races a request only with the few before it. Older ones would keep whole applications in memory. */
const MAX_KEPT = 200

const originals = new Map<number, Original>()
const held = new Map<number, () => void>()
const waiting: (() => void)[] = []

export const HUB_OBSERVER: Observer = {
  isActive: isConnected,
  began,
  answered,
  // A request that closes an application would wait for its own check.
  closing: () => (isBackground(origins.getStore()) && !state.isChecking ? runPostponedChecks() : undefined),
  upgraded: (path) => send({ type: 'upgrade', path }),
}

/** A request that arrives during a check would run on the copy, so it waits. */
function began(original: Original): Promise<void> | undefined {
  if (state.isChecking) return new Promise<void>((resolve) => waiting.push(resolve)).then(() => began(original))
  verifyVitestRunner()
  originals.set(original.id, original)
  originals.delete(original.id - MAX_KEPT)
  state.begunRequests++
  send({ type: 'began', request: original.id, atMs: isClockFaked() ? undefined : wallMs() })
  return undefined
}

async function answered(original: Original, answer: Answer): Promise<void> {
  const { id, app, pattern, routerPattern, usesLastingPool, declaredRoutes } = original
  state.hasNewRequests = true
  // Its writes cannot be seen, so it must not pass for a request that changes nothing.
  if (state.obstacle?.kind === 'embedded database')
    send({ type: 'obstacle', obstacle: state.obstacle, origin: idOf(original) })
  send({ type: 'answered', captured: { id, app, pattern, routerPattern, usesLastingPool, declaredRoutes, ...answer } })
  keepAlive(original, true)
  if (isConnected()) await new Promise<void>((resolve) => held.set(id, resolve))
  keepAlive(original, false)
}

export function release(id: number): void {
  held.get(id)?.()
  held.delete(id)
}

export function admitWaitingRequests(): void {
  for (const admit of waiting.splice(0)) admit()
}

export function originalOf(id: number): Original | undefined {
  return originals.get(id)
}
