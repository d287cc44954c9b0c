import { differences } from '../../../checks/judges/differences.ts'
import { decodePlain } from '../../../sim/encoding/encoding.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'
import type { Output } from '../../host/incarnation/input-tap.ts'
import { Digests } from '../segments/digest.ts'
import type { RecordedIncarnation } from '../read-recording.ts'
import type { ReplayedEvent } from './replay-node.ts'

const NAMES = ['this code', 'the recording'] as const

/**
 * Describes the fields in which an output differs from the recording. Outputs are recorded only as digests, so this
 * looks for the original among the receiver's recorded inputs, then tries omitting each field in case a newer version
 * added it. Returns nothing if neither works.
 */
export function fieldsOf(
  { self, otherContent }: ReplayedEvent,
  incarnations: readonly RecordedIncarnation[],
): readonly string[] {
  if (otherContent === undefined) return []
  const { output, digest } = otherContent
  const digests = new Digests()
  if (output.kind === 'send') {
    const received = incarnations
      .filter((incarnation) => incarnation.self === output.to)
      .flatMap(({ segments }) => segments.flatMap(({ events }) => events))
    for (const { input } of received) {
      if (input.kind !== 'message' || input.from !== self) continue
      if (digests.ofSend({ bytes: input.bytes, offset: 0 }, output.to) !== digest) continue
      return differences(output.message, decodePlain(input.bytes), NAMES)
    }
  }
  const added = fieldNames(output).find((name) => digests.of(without(output, name)) === digest)
  return added === undefined ? [] : [`only ${NAMES[0]} has "${added}"`]
}

type WithFields = Extract<Output, { readonly kind: 'send' | 'note' | 'history' }>

function contentOf(output: Output): PlainData {
  if (output.kind === 'send') return output.message as unknown as PlainData
  return output.kind === 'note' || output.kind === 'history' ? output.detail : undefined
}

function fieldNames(output: Output): readonly string[] {
  const content = contentOf(output)
  const isRecord =
    typeof content === 'object' && content !== null && Object.getPrototypeOf(content) === Object.prototype
  return isRecord ? Object.keys(content) : []
}

function without(output: Output, name: string): WithFields {
  const rest = Object.fromEntries(Object.entries(contentOf(output) as object).filter(([field]) => field !== name))
  return { ...output, [output.kind === 'send' ? 'message' : 'detail']: rest } as WithFields
}
