import { answer } from './state/answers.ts'
import type { Chord } from './state/chord.ts'
import { onFingerFound } from './ring/fingers.ts'
import { onPlaceFound } from './ring/joining.ts'
import { onHandedOver } from './ring/leaving.ts'
import { onMaintained, onOwnerFound } from './pairs/maintenance.ts'
import { onSelfSought } from './ring/reunite.ts'
import { onPutPlaced, passOn } from './service.ts'
import type { LookupPurpose, Outcome, Placement } from './state/state.ts'

/** Dispatches the lookups and placements that finished during this event to the code that started them. */
export function handleOutcomes(chord: Chord): void {
  const { state } = chord
  for (let outcome = state.outcomes.shift(); outcome !== undefined; outcome = state.outcomes.shift()) {
    if (outcome.type === 'found') onFound(chord, outcome)
    else if (outcome.type === 'lookup failed') onLookupFailed(chord, outcome.purpose)
    else onPlacementEnded(chord, outcome.placement, outcome.type === 'placed')
  }
}

function onFound(chord: Chord, { purpose, behind, successors }: Extract<Outcome, { readonly type: 'found' }>): void {
  switch (purpose.type) {
    case 'join':
      onPlaceFound(chord, behind, successors)
      break
    case 'reunite':
      onSelfSought(chord, behind, successors)
      break
    case 'finger':
      onFingerFound(chord, purpose.index, successors[0] ?? behind)
      break
    case 'maintain':
      onOwnerFound(chord, behind, successors)
      break
    case 'put':
    case 'get':
      passOn(chord, purpose, successors[0] ?? behind)
      break
  }
}

function onLookupFailed(chord: Chord, purpose: LookupPurpose): void {
  const { state, ctx } = chord
  switch (purpose.type) {
    case 'finger':
      onFingerFound(chord, purpose.index, undefined)
      break
    case 'maintain':
      state.maintaining = false
      break
    case 'put':
    case 'get':
      answer(ctx, purpose.asker, 'busy')
      break
    case 'join':
    case 'reunite':
      break
  }
}

function onPlacementEnded(chord: Chord, placement: Placement, placed: boolean): void {
  const { ctx } = chord
  switch (placement.purpose.type) {
    case 'put':
      onPutPlaced(ctx, placement, placed)
      break
    case 'maintain':
      onMaintained(chord, placement, placed)
      break
    case 'leave':
      onHandedOver(chord, placement, placed)
      break
  }
}
