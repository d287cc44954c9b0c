import { writeFileSync } from 'node:fs'
import { playAll } from './play.ts'

writeFileSync('outcomes.json', JSON.stringify(await playAll('db')))
