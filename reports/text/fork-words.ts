import type { Fork, Intervention } from '../../sim/delivery/forks.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import { timerWords } from './data.ts'
import { faultWords } from './fault-words.ts'
import { duration, seedText } from './words.ts'

/** Describes a fork without its event number: `the next message is lost`. */
export function interventionWords(intervention: Intervention): string {
  switch (intervention.kind) {
    case 'new-luck':
      return `new random seed ${seedText(intervention.luck)}`
    case 'drop':
      return `${messageWords(intervention)} is lost`
    case 'duplicate':
      return `${messageWords(intervention)} is duplicated ${duration(intervention.afterMs)} later`
    case 'delay':
      return `${messageWords(intervention)} comes ${duration(intervention.byMs)} later`
    case 'kill':
    case 'power-loss':
      return `${intervention.kind === 'kill' ? 'kill' : 'power loss'} of ${intervention.node}, back after ${duration(intervention.restartAfterMs)}`
    case 'deliver':
      return `message ${intervention.message} arrives next`
    case 'fire-timer':
      return `the timer ${timerWords(intervention.timer)} of ${intervention.node} fires`
    case 'start':
      return `${intervention.node} starts`
    case 'inject':
      return faultWords({ ...intervention.fault, id: 0, atMs: 0 } as Fault)
    case 'mend-links':
      return 'all partitions end'
  }
}

function messageWords({ message }: { readonly message?: number }): string {
  return message === undefined ? 'the next message that arrives' : `message ${message}`
}

/** Describes a fork with its event: `from #405 on new random seed 0x1f`. */
export function forkWords(fork: Fork): string {
  return `${fork.kind === 'new-luck' ? 'from' : 'at'} #${fork.atEvent}${fork.kind === 'new-luck' ? ' on' : ''} ${interventionWords(fork)}`
}
