// German for refused settings of the Set-up page.

export const settings = {
  "the node's own settings have {}: change it there": "die Einstellungen des Knotens legen {:field} fest; ändern Sie es dort",
  "the receiver {} needs the mail server: remove that receiver first": "der Empfänger {} braucht den Mailserver; entfernen Sie zuerst diesen Empfänger",
  "nodes of 0.3 take no settings from the page: upgrade all nodes first": "Knoten der Version 0.3 übernehmen keine Einstellungen von dieser Seite; aktualisieren Sie zuerst alle Knoten",
  "must be the whole path of a folder that the node may write to, such as /var/backups/starling": "brauchen den vollständigen Pfad eines Ordners, in den der Knoten schreiben darf, etwa /var/backups/starling",
  "expected {}": "nötig ist {:text}",
  "en or de": "en oder de",
  "the address that people open, such as https://starling.example.org": "die Adresse, die man im Browser öffnet, etwa https://starling.example.org",
  "an address such as https://hc-ping.com/… or alertmanager+http://host:9093": "eine Adresse wie https://hc-ping.com/… oder alertmanager+http://host:9093",
  "smtp://user:password@host:587 or smtps://…; in user and password, write / ? # @ and % as %2F %3F %23 %40 and %25": "smtp://benutzer:passwort@host:587 oder smtps://…; schreiben Sie / ? # @ und % in Benutzer und Passwort als %2F %3F %23 %40 und %25",
  "only the parameters from=MAILBOX, sslrootcert=PATH and, for smtp://, tls=off": "eine Adresse ohne andere Parameter als from=POSTFACH, sslrootcert=PFAD und, bei smtp://, tls=off",
  "no login together with tls=off, because the password would travel in clear text": "eine Verschlüsselung oder der Verzicht auf die Anmeldung, weil das Passwort mit tls=off im Klartext übertragen würde",
  "a PEM file of the server's authority in sslrootcert; {} cannot be read": "in sslrootcert eine PEM-Datei mit der Zertifizierungsstelle des Servers; {} ist nicht lesbar",
};
