import type { Random } from '../../../sim/machine/machine.ts'

/** Display names for nodes: seabirds, which are easy to tell apart and to say. */
const NAMES = [
  'Albatross',
  'Auk',
  'Avocet',
  'Booby',
  'Cormorant',
  'Curlew',
  'Dunlin',
  'Eider',
  'Frigatebird',
  'Fulmar',
  'Gannet',
  'Godwit',
  'Guillemot',
  'Gull',
  'Kittiwake',
  'Knot',
  'Merganser',
  'Murre',
  'Noddy',
  'Osprey',
  'Oystercatcher',
  'Pelican',
  'Penguin',
  'Phalarope',
  'Plover',
  'Prion',
  'Puffin',
  'Razorbill',
  'Sanderling',
  'Scoter',
  'Shag',
  'Shearwater',
  'Skimmer',
  'Skua',
  'Tattler',
  'Tern',
  'Tropicbird',
  'Turnstone',
  'Whimbrel',
  'Willet',
] as const

/** Picks a display name, which has no effect on the protocol. */
export function drawName(random: Random): string {
  return random.pick(NAMES)
}

/** Returns the next unused name. If all are taken, or `name` is a configured one, it stays, and `namesOf` appends a number. */
export function freeName(name: string, taken: ReadonlySet<string>): string {
  const first = NAMES.findIndex((other) => other === name)
  if (first === -1) return name
  const following = [...NAMES.slice(first), ...NAMES.slice(0, first)]
  return following.find((other) => !taken.has(other)) ?? name
}
