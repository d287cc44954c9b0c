import { download } from './file-work.ts'
import type { Person } from './person.ts'
import { askUnauthorized, FOR_ADMINISTRATORS, FOR_READERS, FOR_USERS, searchAsGuest } from './trespass.ts'

const DOWNLOADS = 0.3
const SEARCHES = 0.15
/** The probability of presenting an invalid token. */
const WITH_LOGIN = 0.5

/** Performs one guest action: reads public files, or attempts something forbidden. */
export async function actAsGuest(person: Person): Promise<void> {
  const { random, scene } = person
  const files = [...scene.files]
  const [open, closed] = [files.filter((file) => scene.isPublic(file)), files.filter((file) => scene.isPrivate(file))]
  const roll = random.float()
  const before = scene.changesOfFolders
  const isStill = (): boolean => scene.changesOfFolders === before
  if (roll < DOWNLOADS && open.length > 0) {
    await download(person, random.pick(open), { isReadable: isStill })
  } else if (roll < DOWNLOADS + SEARCHES) await searchAsGuest(person)
  else if (closed.length > 0) {
    const attempt = random.pick(random.pick([FOR_READERS, FOR_USERS, FOR_ADMINISTRATORS]))
    const login = random.chance(WITH_LOGIN) ? random.pick(scene.invalidLogins) : undefined
    await askUnauthorized(person, login?.who ?? 'a guest', login?.token, attempt, {
      file: random.pick(closed),
      isStill,
    })
  }
}
