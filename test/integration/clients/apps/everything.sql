-- Defines one object of each kind that a dump can contain.
CREATE TABLE country (
  code CHAR(2) CHARACTER SET ascii COLLATE ascii_bin NOT NULL PRIMARY KEY,
  name VARCHAR(60) NOT NULL COMMENT 'as its people''s neighbours say it',
  founded YEAR DEFAULT NULL,
  UNIQUE KEY by_name (name DESC)
) COMMENT='countries; "quoted"';

CREATE TABLE customer (
  id INT UNSIGNED NOT NULL AUTO_INCREMENT,
  country CHAR(2) CHARACTER SET ascii COLLATE ascii_bin,
  email VARCHAR(190) NOT NULL,
  nick VARCHAR(20) CHARACTER SET latin1 COLLATE latin1_german1_ci DEFAULT 'x',
  kind ENUM('person','company','it''s') NOT NULL DEFAULT 'person',
  wishes SET('mail','phone') DEFAULT NULL,
  balance DECIMAL(12,2) NOT NULL DEFAULT '0.00',
  rate FLOAT DEFAULT NULL,
  score DOUBLE DEFAULT '1.5',
  flags BIT(5) DEFAULT b'101',
  active TINYINT(1) NOT NULL DEFAULT '1',
  settings JSON DEFAULT NULL,
  theme VARCHAR(20) GENERATED ALWAYS AS (JSON_UNQUOTE(JSON_EXTRACT(settings, '$.theme'))) VIRTUAL,
  debt DECIMAL(12,2) GENERATED ALWAYS AS (GREATEST(0, -balance)) STORED,
  token BINARY(16) DEFAULT (UUID_TO_BIN(UUID())),
  photo MEDIUMBLOB,
  about TEXT,
  secret INT INVISIBLE DEFAULT 7,
  born DATE DEFAULT NULL,
  wakes TIME(3) DEFAULT '06:30:00.000',
  seen DATETIME(6) DEFAULT CURRENT_TIMESTAMP(6),
  changed TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP,
  PRIMARY KEY (id),
  UNIQUE KEY email (email),
  KEY by_country (country, balance),
  KEY by_prefix (about(20)),
  KEY lower_nick ((LOWER(nick))),
  KEY unseen (seen) INVISIBLE COMMENT 'not used yet',
  FULLTEXT KEY words (about),
  CONSTRAINT lives_in FOREIGN KEY (country) REFERENCES country (code) ON DELETE SET NULL ON UPDATE CASCADE,
  CONSTRAINT has_email CHECK (email LIKE '%@%'),
  CHECK (balance > -1000)
) AUTO_INCREMENT=100 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;

CREATE TABLE invited (
  host INT UNSIGNED, guest INT UNSIGNED, PRIMARY KEY (host, guest),
  CONSTRAINT the_host FOREIGN KEY (host) REFERENCES customer (id) ON DELETE CASCADE,
  CONSTRAINT the_guest FOREIGN KEY (guest) REFERENCES customer (id)
);

CREATE TABLE place (id INT PRIMARY KEY, at POINT NOT NULL SRID 4326, area POLYGON, SPATIAL KEY (at));

CREATE TABLE sale (
  id BIGINT NOT NULL, day DATE NOT NULL, region INT NOT NULL, amount INT, PRIMARY KEY (id, day)
) PARTITION BY RANGE (TO_DAYS(day)) (
  PARTITION old VALUES LESS THAN (TO_DAYS('2020-01-01')) COMMENT = 'cold',
  PARTITION p2020 VALUES LESS THAN (TO_DAYS('2021-01-01')),
  PARTITION rest VALUES LESS THAN MAXVALUE);
CREATE TABLE spread (a INT PRIMARY KEY, b VARCHAR(10)) PARTITION BY KEY () PARTITIONS 3;
CREATE TABLE listed (a INT, b INT) PARTITION BY LIST COLUMNS (a, b) (
  PARTITION x VALUES IN ((1, 1), (1, NULL)), PARTITION y VALUES IN ((2, 2)));

INSERT INTO country VALUES ('de', 'Germany', 1949), ('is', 'Iceland', 1944), ('jp', '日本', NULL);
INSERT INTO customer (country, email, nick, kind, wishes, balance, rate, settings, token, photo, about, born, seen, changed) VALUES
  ('de', 'a@example.org', 'Jörg', 'it''s', 'mail,phone', -12.5, 0.1, '{"theme": "dark", "n": [1, 2.50, null, true]}', REPEAT('a', 16), x'00FF5C27220A', 'a line\nand \\ another\ttab', '1970-01-01', '2020-02-29 23:59:59.999999', '2021-01-01 00:00:00'),
  (NULL, 'b@example.org', NULL, 'person', '', 1e9, 1e-10, '[]', x'000102030405060708090A0B0C0D0E0F', NULL, '📚 books', NULL, NULL, '2021-01-01 00:00:01');
INSERT INTO invited VALUES (100, 101), (101, 101);
INSERT INTO place VALUES (1, ST_GeomFromText('POINT(52.5 13.4)', 4326), ST_GeomFromText('POLYGON((0 0,0 1,1 1,0 0))')), (2, ST_GeomFromText('POINT(-33 151)', 4326), NULL);
INSERT INTO sale VALUES (1, '2019-05-01', 1, 10), (2, '2020-05-01', 1, NULL), (3, '2022-05-01', 2, 30);
INSERT INTO spread VALUES (1, 'x'), (2, 'y'), (3, NULL);
INSERT INTO listed VALUES (1, NULL), (2, 2);

CREATE VIEW debtors AS SELECT c.id, c.email, n.name AS `country's name`, debt FROM customer c LEFT JOIN country n ON n.code = c.country WHERE debt > 0 ORDER BY debt DESC;
CREATE ALGORITHM=MERGE SQL SECURITY INVOKER VIEW active_customers AS SELECT * FROM customer WHERE active WITH LOCAL CHECK OPTION;
CREATE VIEW totals (region, total, share) AS
  WITH sums AS (SELECT region, SUM(amount) AS total FROM sale GROUP BY region WITH ROLLUP)
  SELECT region, total, total / SUM(total) OVER (PARTITION BY region IS NULL) FROM sums;

DELIMITER //
CREATE TRIGGER customer_tidy BEFORE INSERT ON customer FOR EACH ROW
BEGIN
  -- addresses are kept in lower case
  SET NEW.email = LOWER(NEW.email);
END//
CREATE TRIGGER customer_again BEFORE INSERT ON customer FOR EACH ROW FOLLOWS customer_tidy SET NEW.active = COALESCE(NEW.active, 1)//
CREATE PROCEDURE pay (
  IN who INT UNSIGNED,
  INOUT amount DECIMAL(12,2) )
  MODIFIES SQL DATA
  COMMENT 'books a payment'
BEGIN
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN ROLLBACK; RESIGNAL; END;
  START TRANSACTION;
  UPDATE customer SET balance = balance + amount WHERE id = who;
  IF ROW_COUNT() = 0 THEN
    SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'no such customer';
  END IF;
  COMMIT;
END//
CREATE FUNCTION vat(amount DECIMAL(12,2)) RETURNS decimal(12,2) DETERMINISTIC NO SQL SQL SECURITY INVOKER
RETURN ROUND(amount * 0.19, 2)//
CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS '2040-01-01 03:00:00' ON COMPLETION PRESERVE DISABLE COMMENT 'tidies'
DO BEGIN
  DELETE FROM invited WHERE host = guest;
END//
DELIMITER ;
