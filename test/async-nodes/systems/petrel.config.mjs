import * as petrel from 'petrel'
import { todoScenario } from '../../../bench/async/project/todo-roles.mjs'

export default petrel.defineConfig({
  scenarios: [todoScenario(petrel), todoScenario(petrel, 'does not resend', { name: 'lossy' })],
})
