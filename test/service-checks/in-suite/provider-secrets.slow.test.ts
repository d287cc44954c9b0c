import { expect, test } from 'vitest'
import { learnProviderSecrets } from '../../../service-checks/search/explain/provider-secrets.ts'
import { Secrets } from '../../../reports/activity/secrets.ts'
import { spawnSync } from '../../support/child-process.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

test("masks the parts of a provider's URL that are not committed", () => {
  const cwd = temporaryFolder({ 'api.js': "post('/sendMessage?format=markdown')", '.env': 'ROOM=night-shift' })
  const commit = '-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -m test'
  for (const command of ['init', 'add api.js', commit]) spawnSync('git', command.split(' '), { cwd, encoding: 'utf8' })
  const target = '/chat_rooms/night-shift/sendMessage?format=markdown&app=unlisted'
  const secrets = new Secrets()
  learnProviderSecrets(secrets, [target], target, cwd)
  expect(secrets.redact(target)).toBe('/chat_rooms/[secret-1]/sendMessage?format=markdown&app=[secret-2]')
})
