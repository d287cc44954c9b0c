// Unleash migrates its database when it starts.
void require('unleash-server')
  .start()
  .then(() => process.argv[2] === 'migrate' && process.exit(0))
