/** The text of `--scale`. */
import { type Scale, WORKER_KINDS } from '../../nodes/deployments/workers.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'

export const MAX_WORKERS = 64

/** Parses the value of `--scale`. */
export function parseScale(text: string): Scale {
  const scale: Scale = {}
  if (text === 'none') return scale
  for (const item of text.split(',')) {
    const [, name, digits] = /^(\w+)=(\d+)$/.exec(item.trim()) ?? []
    const kind = WORKER_KINDS.find((known) => known === name)
    const count = Number(digits)
    if (name === 'group')
      throw new UsageError(
        'bad-option',
        `--scale ${text}: each batch is grouped in the process that has filtered or joined it. Scale filter or join instead.`,
      )
    if (kind === undefined || kind in scale || count < 1 || count > MAX_WORKERS)
      throw new UsageError(
        'bad-option',
        `--scale ${text}: expected a list such as filter=3,join=1. The kinds are ${WORKER_KINDS.join(', ')}, each once and with 1 to ${MAX_WORKERS} workers.`,
      )
    scale[kind] = count
  }
  return scale
}

export function formatScale(scale: Scale = {}): string {
  const items = WORKER_KINDS.filter((kind) => kind in scale).map((kind) => `${kind}=${scale[kind]}`)
  return items.length === 0 ? 'none' : items.join(',')
}
