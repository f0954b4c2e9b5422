# A cluster in one container, with the console and the RDS API; see docs/how-to/containers.md. The credentials are
# public, so the ports are published only on the loopback address.
services:
  db:
    image: sixfold
    pull_policy: never
    environment:
      MYSQL_ROOT_PASSWORD: sixfold
      MYSQL_DATABASE: shop
      SIXFOLD_ACCESS_KEY: sixfold
      SIXFOLD_SECRET_KEY: sixfold-secret
    ports:
      - 127.0.0.1:3306-3307:3306-3307   # The writer and the readers.
      - 127.0.0.1:8306-8307:8306-8307   # The console and the RDS API.
      - 127.0.0.1:3310-3349:3310-3349   # The clusters that you create, clone or restore.
    volumes: ["data:/var/lib/mysql"]
    shm_size: 1g
volumes:
  data:
