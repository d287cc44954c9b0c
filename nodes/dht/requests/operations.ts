import type { Dht } from '../state/dht.ts'
import { firstWaitMs } from '../state/patience.ts'
import { homesOf } from './quorum.ts'
import { findHere, giveUpReading, continueRead } from './read.ts'
import { continuePreparation, giveUpPreparing } from './prepare-write.ts'
import type { AnyOperation } from '../state/state.ts'
import { giveUpWriting, continueWrite } from './write.ts'

/** Retries a read or write, or fails it if its deadline has passed. */
export function onOperationTimer(dht: Dht, id: number): void {
  const { state, ctx } = dht
  const operation = state.operations.get(id)
  if (operation === undefined) return
  if (ctx.now >= operation.asker.untilMs) giveUp(dht, operation)
  else resume(dht, operation)
}

function resume(dht: Dht, operation: AnyOperation): void {
  if (operation.kind === 'write') continueWrite(dht, operation)
  else if (operation.kind === 'prepare') continuePreparation(dht, operation)
  else continueRead(dht, operation)
}

function giveUp(dht: Dht, operation: AnyOperation): void {
  if (operation.kind === 'write') giveUpWriting(dht, operation)
  else if (operation.kind === 'prepare') giveUpPreparing(dht, operation)
  else giveUpReading(dht, operation)
}

/** Restarts pending operations after a view change, because a quorum is valid only within one view. */
export function beginAnew(dht: Dht): void {
  const { state } = dht
  const { identity, history, standing } = state
  for (const operation of Array.from(state.operations.values())) {
    if (standing !== 'member' || state.inForce.length === 0) {
      giveUp(dht, operation)
      continue
    }
    operation.view = history.view
    operation.waitMs = operation.kind === 'prepare' ? dht.options.retryMs : firstWaitMs(dht, operation.bytes)
    operation.homes = homesOf(dht, operation.position, operation.key)
    if (operation.kind === 'write') {
      operation.kept.clear()
      operation.kept.add(identity.id)
    } else {
      operation.found.clear()
      operation.answeredEarlier?.clear()
      if (operation.kind === 'read') findHere(dht, operation)
    }
    resume(dht, operation)
  }
}
