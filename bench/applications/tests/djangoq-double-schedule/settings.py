SECRET_KEY = "test"
TIME_ZONE = "UTC"
USE_I18N = False
INSTALLED_APPS = ["django_q"]
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "postgres"}}
Q_CLUSTER = {"orm": "default", "workers": 1, "poll": 10, "guard_cycle": 5}
