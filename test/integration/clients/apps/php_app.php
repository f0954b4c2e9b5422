<?php
// A sample lending library application that uses mysqli and PDO. Arguments: HOST PORT USER PASSWORD.
[, $host, $port, $user, $password] = $argv;
function check(bool $condition, string $message): void {
    if (!$condition) {
        fwrite(STDERR, "check failed: $message\n");
        exit(1);
    }
}
mysqli_report(MYSQLI_REPORT_ERROR | MYSQLI_REPORT_STRICT);
$db = new mysqli($host, $user, $password, '', (int)$port);
$db->set_charset('utf8mb4');
$db->query('DROP DATABASE IF EXISTS app_php');
$db->query('CREATE DATABASE app_php CHARACTER SET utf8mb4');
$db->select_db('app_php');
$db->query('CREATE TABLE loan (id INT AUTO_INCREMENT PRIMARY KEY, reader VARCHAR(30) UNIQUE, fee DECIMAL(8,2))');
$insert = $db->prepare('INSERT INTO loan (reader, fee) VALUES (?, ?)');
$reader = 'Ann 📚';
$fee = '1.25';
$insert->bind_param('ss', $reader, $fee);
$insert->execute();
check($insert->insert_id === 1, 'wrong first insert ID');
try {
    $insert->execute();
    check(false, 'a duplicate reader was accepted');
} catch (mysqli_sql_exception $error) {
    check($error->getCode() === 1062, 'wrong error number for a duplicate reader');
}
$db->multi_query('SELECT 1; SELECT fee FROM loan');
$sets = [];
do {
    $sets[] = $db->store_result()->fetch_row()[0];
} while ($db->more_results() && $db->next_result());
check($sets === ['1', '1.25'], 'wrong results of a multi-statement query');

foreach ([true, false] as $emulate) {
    $pdo = new PDO("mysql:host=$host;port=$port;dbname=app_php;charset=utf8mb4", $user, $password,
                   [PDO::ATTR_ERRMODE => PDO::ERRMODE_EXCEPTION, PDO::ATTR_EMULATE_PREPARES => $emulate]);
    $pdo->beginTransaction();
    $pdo->prepare('INSERT INTO loan (reader) VALUES (:reader)')->execute(['reader' => 'Bo']);
    check($pdo->lastInsertId() > 1, 'wrong insert ID from PDO');
    $pdo->rollBack();
    $found = $pdo->prepare('SELECT reader FROM loan WHERE fee > ? LIMIT 5');
    $found->execute([1]);
    check($found->fetchAll(PDO::FETCH_COLUMN) === ['Ann 📚'], 'wrong rows from PDO');
}
$db->query('DROP DATABASE app_php');
echo "ok\n";
